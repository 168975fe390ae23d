package io.epona.server.journal;

import io.epona.protocol.BranchXid;
import io.epona.tools.transfer.ExportedBrokerState;
import io.epona.tools.transfer.ImportedFields;
import io.epona.tools.transfer.ImportedMessage;
import io.epona.tools.transfer.InvalidImportException;
import io.epona.tools.transfer.LossOrigin;
import io.epona.tools.transfer.MessageImportEncoder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** The first pass of an import: validates the whole file, keeps all but the messages, and counts those. */
final class ExportFileSurvey {
    private final ExportFile file;
    private final ExportFileReader reader;
    private final ExportedBrokerState state = new ExportedBrokerState();
    private final MessageImportEncoder encoder = new MessageImportEncoder();
    private final Set<String> unknownFields = new TreeSet<>();
    private final Set<BranchXid> sendingBranches = new HashSet<>();
    private Optional<LossOrigin> lossOrigin = Optional.empty();
    private long firstNumber;
    private Longest longest = new Longest(0, 0);
    private long messageCount;
    private long topicCount;
    private long redeliveredCount;
    private long consumedCount;

    ExportFileSurvey(ExportFile file) throws IOException {
        this.file = file;
        reader = file.newReader();
    }

    /**
     * Reads the file. In version 1, an invalid message ends the survey without an error, because the import takes the
     * lines before it.
     */
    void run() throws IOException, InvalidImportException {
        try {
            for (Map<String, Object> entry = reader.next(); entry != null; entry = reader.next()) {
                add(entry);
            }
        } catch (InvalidImportException e) {
            if (reader.version() != ExportFile.MESSAGES_VERSION) {
                throw e;
            }
        }
        lossOrigin = LossOrigin.in(reader.end());
        unknownFields.addAll(encoder.unknownFields());
        for (BranchXid xid : sendingBranches) {
            if (!state.branches().containsKey(xid)) {
                throw new InvalidImportException("messages belong to a branch that has no record: xid=" + xid);
            }
        }
    }

    private void add(Map<String, Object> entry) throws InvalidImportException {
        if (reader.recordOf(entry) != null) {
            ImportedFields fields = new ImportedFields(entry);
            state.add(fields.text(ExportedBrokerState.RECORD), fields);
            unknownFields.addAll(fields.unknown());
            return;
        }
        ImportedMessage message = encoder.write(entry);
        if (messageCount++ == 0) {
            firstNumber = message.history().number();
        }
        if (!message.targets().isEmpty()) {
            longest = longest.max(message.requiredLimit(), reader.lineNumber());
        }
        if (message.branch() != null) {
            sendingBranches.add(message.branch().xid());
        } else if (message.history().isConsumed()) {
            consumedCount++;
        } else if (message.destination().isQueue()) {
            redeliveredCount += message.targets().getFirst().history() != 0 ? 1 : 0;
        } else {
            topicCount++;
            redeliveredCount += message.targets().stream().allMatch(ImportedMessage.Target::isAsSent) ? 0 : 1;
        }
    }

    /** Warnings about the file itself. */
    List<String> warnings() {
        List<String> warnings = new ArrayList<>();
        if (!unknownFields.isEmpty()) {
            warnings.add("unknown fields were ignored: fields=" + String.join(",", unknownFields));
        }
        if (Boolean.FALSE.equals(reader.end().get("complete"))) {
            warnings.add("the export reported problems when it was made, and may lack data");
        }
        if (reader.end().get("siteRole") instanceof String role) {
            warnings.add("the export is of a site that is not the primary, which may deliver the same messages: role="
                    + role);
        }
        if (reader.end().get("messages") instanceof Long exported
                && exported != messageCount
                && !file.skipsLines()
                && !isMessagesOnly()) {
            warnings.add("the file was edited or has lost lines: exported=" + exported + " found=" + messageCount);
        }
        return warnings;
    }

    /** Present for a file of a loss report. */
    Optional<LossOrigin> lossOrigin() {
        return lossOrigin;
    }

    ExportFile file() {
        return file;
    }

    long lineNumber() {
        return reader.lineNumber();
    }

    /** Whether the file is of version 1, or is read as if it were. */
    boolean isMessagesOnly() {
        return reader.isMessagesOnly();
    }

    ExportedBrokerState state() {
        return state;
    }

    Set<String> unknownFields() {
        return unknownFields;
    }

    /** The number of the first message, 0 if there is none. */
    long firstNumber() {
        return firstNumber;
    }

    /** A message's {@link ImportedMessage#requiredLimit}, and its line. */
    record Longest(int requiredLimit, long line) {
        private Longest max(int otherLimit, long otherLine) {
            return otherLimit > requiredLimit ? new Longest(otherLimit, otherLine) : this;
        }
    }

    /** The queued message that requires the highest limit. */
    Longest longest() {
        return longest;
    }

    /** The number of entries for messages in durable subscriptions. */
    long topicCount() {
        return topicCount;
    }

    /** The number of messages with a delivery count, or a due time that applies to a single subscription. */
    long redeliveredCount() {
        return redeliveredCount;
    }

    /** The number of messages that are only retained. */
    long consumedCount() {
        return consumedCount;
    }
}
