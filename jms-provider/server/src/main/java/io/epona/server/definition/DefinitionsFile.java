package io.epona.server.definition;

import io.epona.protocol.text.TextLineReader;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandFailedException;
import io.epona.server.text.JsonObjectParser;
import io.epona.server.text.JsonWriter;
import io.epona.tools.transfer.BrokerDefinition;
import io.epona.tools.transfer.BrokerDefinitions;
import io.epona.tools.transfer.ImportedFields;
import io.epona.tools.transfer.InvalidImportException;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import tools.jackson.core.exc.StreamReadException;

/** The JSON format of definitions: an object with an array for each kind. */
final class DefinitionsFile {
    private static final String FORMAT = "definitions";
    private static final long VERSION = 1;
    private static final int SHOWN_LIMIT = 20;

    private DefinitionsFile() {}

    /** Writes one definition per line, sorted, so that two exports can be compared with {@code diff}. */
    static void write(BrokerDefinitions definitions, PrintWriter out) {
        out.print("{\n  \"epona\": \"" + FORMAT + "\",\n  \"version\": " + VERSION);
        for (String kind : BrokerDefinitions.KINDS) {
            out.print(",\n  \"" + kind + "s\": [");
            String separator = "\n    ";
            for (BrokerDefinition definition : definitions.ofKind(kind)) {
                out.print(separator + JsonWriter.of(definition.row()));
                separator = ",\n    ";
            }
            out.print(definitions.ofKind(kind).isEmpty() ? "]" : "\n  ]");
        }
        out.print("\n}\n");
    }

    /**
     * Reads and validates a whole file. An unknown field is an error: a misspelt selector must not select everything.
     *
     * @param err receives a line for each invalid definition
     */
    static BrokerDefinitions read(TextLineReader lines, PrintWriter err) throws IOException, CommandFailedException {
        BrokerDefinitions definitions = new BrokerDefinitions();
        List<String> problems = new ArrayList<>();
        try {
            Map<String, Object> document = parse(lines);
            ImportedFields fields = new ImportedFields(document);
            requireHeader(fields);
            for (String kind : BrokerDefinitions.KINDS) {
                List<ImportedFields> entries = fields.objects(kind + "s");
                for (int i = 0; i < entries.size(); i++) {
                    String problem = add(kind, entries.get(i), definitions);
                    if (problem != null) {
                        problems.add(kind + "s[" + i + "]: " + problem);
                    }
                }
            }
            fields.unknown().stream()
                    .filter(document::containsKey)
                    .forEach(name -> problems.add(
                            "field is unknown: field=" + name + " allowed=destinations,subscriptions,schedules"));
        } catch (InvalidImportException e) {
            throw new CommandFailedException(CliExitCode.FAILED, "nothing was changed: " + e.getMessage(), e);
        }
        if (!problems.isEmpty()) {
            problems.stream().limit(SHOWN_LIMIT).forEach(err::println);
            throw new CommandFailedException(
                    CliExitCode.FAILED, "nothing was changed, the file is invalid: problems=" + problems.size(), null);
        }
        return definitions;
    }

    /** @return the problem, or null */
    private static String add(String kind, ImportedFields entry, BrokerDefinitions definitions) {
        try {
            definitions.add(kind, entry);
            return entry.unknown().isEmpty() ? null : "field is unknown: field=" + String.join(",", entry.unknown());
        } catch (InvalidImportException e) {
            return e.getMessage();
        }
    }

    private static Map<String, Object> parse(TextLineReader lines) throws IOException, InvalidImportException {
        StringBuilder text = new StringBuilder();
        for (String line = lines.next(); line != null; line = lines.next()) {
            if (text.isEmpty() && line.startsWith("{\"epona\":\"messages\"")) {
                throw new InvalidImportException("this is a journal export; load it with epona journal import");
            }
            text.append(line).append('\n');
        }
        try {
            return new JsonObjectParser().parseWithComments(text.toString());
        } catch (StreamReadException e) {
            throw new InvalidImportException("file is not valid JSON: line="
                    + e.getLocation().getLineNr() + " column=" + e.getLocation().getColumnNr() + " cause="
                    + e.getOriginalMessage());
        }
    }

    /** The header is optional, for files that are written by hand. */
    private static void requireHeader(ImportedFields fields) throws InvalidImportException {
        String format = fields.text("epona");
        long version = fields.number("version", VERSION);
        if (format != null && !format.equals(FORMAT)) {
            throw new InvalidImportException("file does not have definitions: epona=" + format + " expected=" + FORMAT);
        } else if (version != VERSION) {
            throw new InvalidImportException("unsupported version: version=" + version + " known=" + VERSION);
        }
    }
}
