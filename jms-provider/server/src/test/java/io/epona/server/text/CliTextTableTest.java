package io.epona.server.text;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.junit.jupiter.api.Test;

class CliTextTableTest {
    @Test
    void shouldPrintALongTableInBatchesUnderOneHeading() {
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text);
        CliTextTable table = new CliTextTable("NAME", "COUNT");

        for (int i = 1; i <= 1_500; i++) {
            table.stream(new Object[] {"a", i}, out);
        }
        assertEquals(1_001, text.toString().lines().count());
        table.print(out);

        List<String> lines = text.toString().lines().toList();
        assertEquals(1_501, lines.size());
        assertEquals(List.of("NAME  COUNT", "a      1500"), List.of(lines.get(0), lines.get(1_500)));
    }
}
