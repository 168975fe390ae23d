package io.epona.server.monitor;

import io.epona.jms.admin.EponaAdmin;
import io.epona.server.shell.AdminOptions;
import io.epona.server.shell.CommandException;
import io.epona.server.shell.ExitCode;
import io.epona.server.shell.Verbose;
import io.epona.server.shell.VersionLine;
import io.epona.server.text.Json;
import io.epona.server.text.Table;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code epona status}: shows a broker's status and findings. */
@Command(
        name = "status",
        sortOptions = false,
        description = "Show a broker's status, and any problems that need attention.",
        versionProvider = VersionLine.class,
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:running, no problems found",
            "1:the broker does not respond",
            "2:usage error",
            "4:running, with problems that need attention"
        })
public final class StatusCommand implements Callable<Integer>, Verbose {
    private static final Set<String> TIMES = Set.of("startedMs", "nowMs", "lastScrubMs");

    @Spec
    private CommandSpec spec;

    @Mixin
    private AdminOptions options;

    @Override
    public boolean isVerbose() {
        return options.isVerbose();
    }

    /** Formats timestamps for the table; JSON output keeps the numbers. */
    private static Object shown(String name, Object value) {
        return TIMES.contains(name) && value instanceof Long ms && ms != 0 ? Instant.ofEpochMilli(ms) : value;
    }

    @Override
    public Integer call() throws CommandException, JMSException, IOException {
        options.begin();
        BrokerView view;
        try (EponaAdmin admin = options.connect()) {
            view = BrokerView.of(admin);
        }
        List<Finding> findings = Finding.in(view);
        PrintWriter out = spec.commandLine().getOut();
        if (options.isJson()) {
            Map<String, Object> fields = new LinkedHashMap<>(view.status());
            fields.put("findings", findings.stream().map(Finding::fields).toList());
            out.println(Json.of(fields));
        } else {
            Table table = new Table("BROKER", options.broker().url());
            view.status().forEach((name, value) -> table.add(name, shown(name, value)));
            table.lines().forEach(out::println);
            findings.forEach(finding -> out.println(finding.line()));
        }
        out.flush();
        return findings.isEmpty() ? ExitCode.OK : ExitCode.INCOMPLETE;
    }
}
