package io.epona.server.destination;

import io.epona.jms.admin.DestinationInfo;
import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.Paused;
import io.epona.server.shell.AdminCommandOptions;
import io.epona.server.shell.CommandFailedException;
import io.epona.server.shell.DeletionResult;
import io.epona.server.shell.DestinationUriParser;
import jakarta.jms.JMSException;
import java.util.Map;

/**
 * A queue or topic that a command or an HTTP request names, with the operations that both offer on it.
 *
 * @param uri a valid {@code queue://name} or {@code topic://name}
 */
public record AdminDestination(String uri) {
    /** @throws CommandFailedException if the argument does not have the form of a destination */
    static AdminDestination ofArgument(String argument) throws CommandFailedException {
        AdminCommandOptions.requireName(argument);
        return new AdminDestination(argument);
    }

    boolean isTopic() {
        return DestinationUriParser.isTopic(uri);
    }

    String name() {
        return uri.substring(uri.indexOf("://") + "://".length());
    }

    /** Returns null if the destination does not exist. */
    public DestinationInfo find(EponaAdmin admin) throws JMSException {
        return isTopic() ? admin.topic(name()) : admin.queue(name());
    }

    public void create(EponaAdmin admin) throws JMSException {
        if (isTopic()) {
            admin.createTopic(name());
        } else {
            admin.createQueue(name());
        }
    }

    public DeletionResult delete(EponaAdmin admin, boolean isForced) throws JMSException {
        return new DeletionResult(
                uri, isTopic() ? admin.deleteTopic(name(), isForced) : admin.deleteQueue(name(), isForced));
    }

    /** @param changes values by key; a null value removes the property */
    public void setProperties(EponaAdmin admin, boolean isToBeCreated, Map<String, String> changes)
            throws JMSException {
        if (isTopic()) {
            admin.setTopicProperties(name(), isToBeCreated, changes);
        } else {
            admin.setQueueProperties(name(), isToBeCreated, changes);
        }
    }

    public void pause(EponaAdmin admin, Paused who, String reason) throws JMSException {
        if (isTopic()) {
            admin.pauseTopic(name(), who, reason);
        } else {
            admin.pauseQueue(name(), who, reason);
        }
    }

    public void resume(EponaAdmin admin) throws JMSException {
        if (isTopic()) {
            admin.resumeTopic(name());
        } else {
            admin.resumeQueue(name());
        }
    }
}
