package io.epona.jms.admin;

import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.jms.link.AdminRequestSender;
import io.epona.jms.link.AdminRequestSender.BulkStepResult;
import io.epona.jms.link.AdminRequestSender.QueueCursor;
import io.epona.protocol.ErrorCode;
import jakarta.jms.JMSException;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/** Runs a long listing or bulk operation as a series of bounded requests. */
final class AdminRequestPager {
    private static final int STEP_MESSAGES = 1_000;

    private AdminRequestPager() {}

    /** Requests the page that follows a row, or the first page for null. */
    interface PageRequest {
        AdminRequestSender.ListingPage after(AdminRequestSender.ListingRow row) throws JMSException;
    }

    static void forEachRow(PageRequest pages, Consumer<AdminRequestSender.ListingRow> consumer) throws JMSException {
        AdminRequestSender.ListingPage page = pages.after(null);
        page.rows().forEach(consumer);
        while (!page.isComplete() && !page.rows().isEmpty()) {
            page = pages.after(page.rows().get(page.rows().size() - 1));
            page.rows().forEach(consumer);
        }
    }

    /** One request of a bulk operation. */
    interface Step {
        BulkStepResult run(QueueCursor place, int limit) throws JMSException;
    }

    static MessagesHandled runInBatches(Step step, long limit, LongConsumer progress) throws JMSException {
        if (limit < 1) {
            throw JmsExceptionFactory.of(ErrorCode.ILLEGAL_STATE, "limit must be at least 1: limit=" + limit);
        }
        long count = 0;
        long leftInFlight = 0;
        QueueCursor place = QueueCursor.START;
        boolean isComplete = false;
        while (!isComplete && count < limit) {
            BulkStepResult handled = step.run(place, (int) Math.min(STEP_MESSAGES, limit - count));
            count += handled.count();
            leftInFlight += handled.passedOver();
            place = handled.place();
            isComplete = handled.isComplete();
            progress.accept(count);
        }
        return new MessagesHandled(count, leftInFlight);
    }
}
