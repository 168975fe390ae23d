package io.epona.server.user;

import io.epona.jms.admin.EponaAdmin;
import io.epona.protocol.report.QuotaRow;
import io.epona.protocol.report.ReportType;
import io.epona.server.connection.ReportPrinter;
import io.epona.server.shell.AdminCommandOptions;
import io.epona.server.shell.CommandFailedException;
import io.epona.server.shell.PartialResults;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Lists the usage of quotas. */
@Command(
        name = "list",
        description = "List each user's usage of each quota, and who is throttled.",
        exitCodeList = {"0:success", "1:failed", "2:usage error", PartialResults.EXIT_CODE})
final class QuotasListCommand implements Callable<Integer> {
    @Mixin
    private AdminCommandOptions options;

    @Override
    public Integer call() throws CommandFailedException, JMSException, IOException {
        ReportPrinter<QuotaRow> table = new ReportPrinter<>(ReportType.QUOTAS)
                .column("USER", QuotaRow::user)
                .column("QUOTA", QuotaRow::quota)
                .column("USED", QuotaRow::used)
                .column("LIMIT", QuotaRow::limit)
                .column("LINE", QuotaRow::line)
                .column("REJECTIONS", QuotaRow::rejections)
                .column("THROTTLED", QuotaRow::isThrottled);
        try (EponaAdmin admin = options.connectForListing()) {
            table.print(admin, "", options);
        }
        return options.listingExitCode();
    }
}
