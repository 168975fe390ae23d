package io.epona.ra.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.protocol.EponaUri;
import io.epona.protocol.UriOption;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConnectionParametersTest {
    @ParameterizedTest
    @CsvSource({"'', 1, 1", "?earlyBranchStarts=0, 0, 1", "?earlyBranchEnds=0, 1, 0"})
    void shouldPipelineXaCallsUnlessTheUrlTurnsThatOff(String options, int starts, int ends) {
        ConnectionParameters parameters = new ConnectionParameters("epona://localhost" + options, null, null);

        EponaUri uri = EponaUri.parse(parameters.xaFactory(null).getUrl());

        assertEquals(starts, uri.option(UriOption.EARLY_BRANCH_STARTS));
        assertEquals(ends, uri.option(UriOption.EARLY_BRANCH_ENDS));
    }
}
