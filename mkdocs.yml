# The manual as a site: run "mkdocs serve" or "mkdocs build". CONTRIBUTING.md has the details.
site_name: Epona
site_dir: target/manual
strict: true
use_directory_urls: false
hooks:
  - support/site/hooks.py
theme:
  name: material
  font: false
  features:
    - navigation.tabs
    - search.highlight
    # One sidebar instead of two leaves room for wide tables.
    - toc.integrate
extra_css:
  - site.css
markdown_extensions:
  - pymdownx.superfences
  - toc:
      permalink: true
nav:
  - Home: README.md
  - Start:
      - Concepts:
          - concepts/overview.md
          - concepts/guarantees.md
          - concepts/comparison.md
      - Tutorials:
          - tutorials/first-message.md
          - tutorials/spring-boot.md
          - tutorials/wildfly.md
          - tutorials/three-nodes.md
  - Develop:
      - Clients and frameworks:
          - guide/client.md
          - guide/jms-api.md
          - guide/spring-boot.md
          - guide/frameworks.md
          - guide/embedded.md
          - guide/jakarta-ee.md
          - guide/servers.md
          - guide/amqp.md
          - guide/stomp.md
      - Messaging:
          - guide/destinations.md
          - guide/subscriptions.md
          - guide/selectors.md
          - guide/message-groups.md
          - guide/redelivery.md
          - guide/duplicate-detection.md
          - guide/transactions.md
          - guide/schedules.md
          - guide/routes.md
          - guide/replay.md
          - guide/tuning.md
  - Migrate:
      - migration/differences.md
      - migration/jakarta-ee.md
      - migration/bridge.md
      - migration/cut-over.md
  - Operate:
      - Install:
          - operations/installation.md
          - operations/init.md
          - operations/sizing.md
          - operations/measure.md
          - operations/containers.md
          - operations/kubernetes.md
      - Secure:
          - SECURITY.md
          - operations/authentication.md
          - operations/permissions.md
          - operations/tls.md
      - Run:
          - operations/quotas.md
          - operations/administration.md
          - operations/console.md
          - operations/monitoring.md
          - operations/troubleshooting.md
          - operations/backup.md
          - operations/journal-tools.md
      - Clusters, shards and sites:
          - operations/cluster.md
          - operations/cluster-runbooks.md
          - operations/shards.md
          - operations/shard-runbooks.md
          - operations/standby.md
          - operations/site-emergency.md
  - Reference:
      - Settings and limits:
          - reference/commands.md
          - reference/configuration.md
          - reference/connection-uri.md
          - reference/errors.md
          - reference/metrics.md
          - reference/resource-limits.md
      - Interfaces:
          - reference/jms-extensions.md
          - reference/foreign-syntax.md
          - reference/resource-adapter.md
          - reference/amqp-protocol.md
          - reference/stomp-protocol.md
          - reference/http-api.md
          - reference/export-format.md
      - General:
          - reference/launcher.md
          - reference/artifacts.md
          - reference/compatibility.md
          - CHANGELOG.md
          - reference/performance.md
          - reference/glossary.md
  - Internals:
      - Working on Epona:
          - CONTRIBUTING.md
          - internals/extending.md
          - internals/testing.md
          - internals/fault-tests.md
          - internals/benchmarking.md
      - Design:
          - internals/architecture.md
          - internals/delivery.md
          - internals/disk.md
          - internals/resource-accounting.md
          - internals/consensus.md
          - internals/node-lifecycle.md
          - internals/membership.md
          - internals/shards.md
          - internals/standby.md
      - Formats:
          - internals/wire-protocol.md
          - internals/wire-messaging.md
          - internals/wire-xa.md
          - internals/wire-administration.md
          - internals/message-format.md
          - internals/field-limits.md
          - internals/journal-format.md
          - internals/effects.md
