package io.epona.bridge;

import java.util.Map;
import java.util.Set;
import org.apache.activemq.broker.BrokerPlugin;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.security.SimpleAuthenticationPlugin;

/** The process of {@link OldBroker.Product#CLASSIC_5}. It is compiled against Classic 6, which has the same classes. */
final class SecuredClassic {
    private SecuredClassic() {}

    /** Takes its directory, its port without TLS, that with TLS, and its key store. */
    public static void main(String[] arguments) throws Exception {
        System.setProperty("javax.net.ssl.keyStore", arguments[3]);
        System.setProperty("javax.net.ssl.keyStorePassword", OldBroker.STORE_PASSWORD);
        BrokerService broker = new BrokerService();
        broker.setDataDirectory(arguments[0]);
        broker.setUseJmx(false);
        broker.setSchedulerSupport(true);
        SimpleAuthenticationPlugin logins = new SimpleAuthenticationPlugin();
        logins.setUserPasswords(Map.of(OldBroker.USER, OldBroker.PASSWORD));
        logins.setUserGroups(Map.of(OldBroker.USER, Set.of()));
        broker.setPlugins(new BrokerPlugin[] {logins});
        broker.addConnector("tcp://127.0.0.1:" + arguments[1]);
        broker.addConnector("ssl://127.0.0.1:" + arguments[2]);
        broker.start();
        System.out.println(OldBroker.READY);
        // Ends with the test, which holds the pipe.
        System.in.read();
        Runtime.getRuntime().halt(0);
    }
}
