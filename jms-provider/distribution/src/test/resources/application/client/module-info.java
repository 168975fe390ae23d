module client {
    requires io.epona.client;

    exports org.example.client;
}
