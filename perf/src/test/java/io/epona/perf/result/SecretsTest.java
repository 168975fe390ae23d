package io.epona.perf.result;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SecretsTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "password=s3 cr&t;s3",
                "--property=jmsPassword=s3",
                "java.naming.security.credentials=s3",
                "tcp://host:1?user=a&password=s3&b=c",
                "tcp://host:1?keyStorePassword=s3;b=c",
                "amqp://bob:s3@host:1",
                "amqp://bob:s3/s3@host:1",
                "amqp://bob:1/s3@host:1",
                "apiKey=s3",
                "passcode=s3",
                "should be in KEY=VALUE format but was password:s3",
                "--client-option=tlsKeyPassword=s3",
                "cannot connect: url=tcp://host:1?password=s3"
            })
    void shouldHideASecret(String text) {
        String hidden = Secrets.hide(text);

        assertTrue(hidden.contains(Secrets.HIDDEN) && !hidden.contains("s3"), hidden);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"--password-file=a.txt", "epona://a:1,b:2?tlsTrust=/a@b", "userName=bob", "--password-file"})
    void shouldKeepOtherText(String text) {
        assertEquals(text, Secrets.hide(text));
    }
}
