package io.epona.broker.security.quota;

import io.epona.broker.runtime.report.Report;
import io.epona.broker.runtime.report.ReportPageBuilder;
import io.epona.broker.users.Quota;
import io.epona.broker.users.QuotaLimit;
import io.epona.protocol.report.QuotaRow;

/** Reports each account's usage of each quota that limits it. */
public final class QuotaReport implements Report<QuotaRow> {
    private static final int ROWS_PER_ACCOUNT = Quota.values().length;

    private final QuotaAccounts accounts;

    public QuotaReport(QuotaAccounts accounts) {
        this.accounts = accounts;
    }

    @Override
    public void fill(ReportPageBuilder<QuotaRow> page, String about, long after) {
        for (QuotaAccount account : accounts.from(after / ROWS_PER_ACCOUNT)) {
            for (Quota quota : Quota.values()) {
                long cursor = account.number() * ROWS_PER_ACCOUNT + quota.ordinal();
                QuotaLimit limit = account.limit(quota);
                if (limit == null || cursor < after) {
                    continue;
                } else if (page.isFull()) {
                    page.continueAfter(cursor);
                    return;
                }
                page.add(row(account, quota, limit));
            }
        }
    }

    private static QuotaRow row(QuotaAccount account, Quota quota, QuotaLimit limit) {
        boolean isRate = quota == Quota.SEND_RATE;
        return new QuotaRow(
                account.isAnonymous() ? "" : account.name(),
                quota.key(),
                account.used(quota),
                limit.value(),
                limit.line(),
                account.rejections(quota),
                isRate && account.sendRate().isThrottling(),
                isRate ? account.sendRate().throttledMs() : 0);
    }
}
