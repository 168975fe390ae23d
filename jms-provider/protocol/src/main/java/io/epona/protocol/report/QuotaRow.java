package io.epona.protocol.report;

import io.epona.protocol.row.Column;
import io.epona.protocol.row.Metric;
import io.epona.protocol.row.Row;

/**
 * One user's usage of one quota.
 *
 * @param user empty for anonymous clients
 * @param line the line of the quota file that sets the limit
 */
public record QuotaRow(
        String user,
        String quota,

        @Metric(name = "used", help = "Usage of the `quota` by the `user`; for the send rate, in bytes per second")
        long used,

        @Metric(name = "limit", help = "Limit of the `quota` for the `user`")
        long limit,

        long line,

        @Metric(name = "rejections_total", help = "Requests rejected because of the quota")
        long rejections,

        @Column("throttled")
        @Metric(name = "throttled", help = "1 while the send rate quota slows the user's producers down")
        boolean isThrottled,

        @Metric(name = "throttled_seconds_total", help = "Time for which the send rate quota has withheld credit")
        long throttledMs)
        implements Row {}
