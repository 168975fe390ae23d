package io.epona.server.console;

import io.epona.server.http.Answer;
import io.epona.server.http.HttpException;
import io.epona.server.http.Request;
import io.epona.server.monitor.ClusterFields;

/** The cluster that this node belongs to. */
final class ClusterPages {
    Answer status(Request request) throws HttpException {
        return Answer.json(ClusterFields.of(request.cluster()));
    }
}
