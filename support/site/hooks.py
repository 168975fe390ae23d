"""MkDocs hooks that add the root's pages and the Javadoc to the manual, and check its links.

The configuration is strict, so each warning fails the build.
"""

import logging
import re
import zipfile
from pathlib import Path
from urllib.parse import unquote, urlsplit

from mkdocs.config.defaults import MkDocsConfig
from mkdocs.structure.files import File, Files
from mkdocs.structure.pages import Page

ROOT = Path(__file__).resolve().parents[2]
ROOT_PAGES = ("CHANGELOG.md", "CONTRIBUTING.md", "SECURITY.md")
LOG = logging.getLogger("mkdocs.epona")


def on_files(files: Files, config: MkDocsConfig) -> Files:
    for name in ROOT_PAGES:
        files.append(File(name, str(ROOT), config.site_dir, config.use_directory_urls))
    return files


def on_page_markdown(markdown: str, page: Page, config: MkDocsConfig, files: Files) -> str:
    name = page.file.src_uri
    if page.parent is None and not page.is_homepage:
        LOG.warning("page is missing from the navigation in mkdocs.yml: page=%s", name)
    if page.is_homepage:
        for other in files.documentation_pages():
            if other is not page.file and other.src_uri + ")" not in markdown:
                LOG.warning("page is missing from docs/README.md: page=%s", other.src_uri)
    if name in ROOT_PAGES:
        return markdown.replace("](docs/", "](")
    if name == "reference/artifacts.md":
        markdown = re.sub(r"`(epona-[a-z-]+)`", lambda match: link_javadoc(match[1], Path(config.site_dir)), markdown)
    if name == "reference/errors.md":
        markdown = with_section_per_code(markdown)
    # On the site, the root's pages are beside the manual's first page, one level lower than in the repository.
    for root_page in ROOT_PAGES:
        markdown = markdown.replace("../" + root_page, root_page)
    return markdown


def on_page_content(html: str, page: Page, config: MkDocsConfig, files: Files) -> str:
    """Marks code of one word, such as a key or an option, which site.css keeps on one line in a table."""
    return re.sub(r"<code>([^\s<]{1,48})</code>", r'<code class="word">\1</code>', html)


def with_section_per_code(markdown: str) -> str:
    """Turns the rows of error codes into sections, since the search ranks headings first and links only to them."""
    markdown = markdown.replace("| code | name | cause and remedy |\n|---|---|---|\n", "")
    return re.sub(r"^\| `(EPONA-\d+)` \| (\w+) \| (.*) \|$", r"### \1\n\n`\2`: \3\n", markdown, flags=re.MULTILINE)


def link_javadoc(artifact: str, site: Path) -> str:
    """Unpacks an artifact's Javadoc into the site and returns a link to it, or only its name if it has no pages."""
    for module in ("*", "*/*"):
        for jar in ROOT.glob(f"{module}/target/{artifact}-[0-9]*-javadoc.jar"):
            with zipfile.ZipFile(jar) as archive:
                if "index.html" in archive.namelist():
                    archive.extractall(site / "javadoc" / artifact)
                    return f'<a href="../javadoc/{artifact}/index.html"><code>{artifact}</code></a>'
    return f"`{artifact}`"


def on_post_build(config: MkDocsConfig) -> None:
    """Checks the links between the built pages, since MkDocs 1.4 does not check their anchors, and the README's."""
    site = Path(config.site_dir).resolve()
    pages = {
        path: path.read_text("utf-8")
        for path in site.rglob("*.html")
        if path.relative_to(site).parts[0] not in ("javadoc", "404.html")
    }
    links = {path: set(re.findall(r'<a [^>]*?href="([^"]+)"', html)) for path, html in pages.items()}
    readme = re.findall(r"\]\((?:docs/)?([^)]+\.md[^)]*)\)", (ROOT / "README.md").read_text("utf-8"))
    links[site / "README.md"] = {link.replace("README.md", "index.md").replace(".md", ".html") for link in readme}
    for path, targets in links.items():
        for link in targets:
            url = urlsplit(link)
            if url.scheme:
                continue
            target = (path.parent / unquote(url.path)).resolve() if url.path else path
            if not target.exists() or url.fragment and f'id="{url.fragment}"' not in pages.get(target, ""):
                LOG.warning("broken link: page=%s link=%s", path.relative_to(site), link)
