module embedded {
    requires client;
    requires io.epona.broker;
}
