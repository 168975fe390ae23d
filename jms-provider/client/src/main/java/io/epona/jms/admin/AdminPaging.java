package io.epona.jms.admin;

import io.epona.jms.errors.JmsErrors;
import io.epona.jms.link.Administration;
import io.epona.jms.link.Administration.Handled;
import io.epona.jms.link.Administration.Place;
import io.epona.protocol.ErrorCode;
import jakarta.jms.JMSException;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/** Runs a long listing or bulk operation as a series of bounded requests. */
final class AdminPaging {
    private static final int STEP_MESSAGES = 1_000;

    private AdminPaging() {}

    /** Requests the page that follows a row, or the first page for null. */
    interface Pages {
        Administration.Page after(Administration.Row row) throws JMSException;
    }

    static void pages(Pages pages, Consumer<Administration.Row> consumer) throws JMSException {
        Administration.Page page = pages.after(null);
        page.rows().forEach(consumer);
        while (!page.isComplete() && !page.rows().isEmpty()) {
            page = pages.after(page.rows().get(page.rows().size() - 1));
            page.rows().forEach(consumer);
        }
    }

    /** One request of a bulk operation. */
    interface Step {
        Handled run(Place place, int limit) throws JMSException;
    }

    static MessagesHandled handle(Step step, long limit, LongConsumer progress) throws JMSException {
        if (limit < 1) {
            throw JmsErrors.of(ErrorCode.ILLEGAL_STATE, "limit must be at least 1: limit=" + limit);
        }
        long count = 0;
        long leftInFlight = 0;
        Place place = Place.START;
        boolean isComplete = false;
        while (!isComplete && count < limit) {
            Handled handled = step.run(place, (int) Math.min(STEP_MESSAGES, limit - count));
            count += handled.count();
            leftInFlight += handled.passedOver();
            place = handled.place();
            isComplete = handled.isComplete();
            progress.accept(count);
        }
        return new MessagesHandled(count, leftInFlight);
    }
}
