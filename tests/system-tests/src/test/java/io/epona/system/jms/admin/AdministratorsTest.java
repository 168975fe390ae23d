package io.epona.system.jms.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.BrokerBuilder;
import io.epona.broker.users.User;
import io.epona.broker.users.UsersFile;
import io.epona.jms.EponaXAConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.link.BrokerUriAndCredentials;
import io.epona.jms.link.Credentials;
import io.epona.jms.link.ResumableConnection;
import io.epona.jms.xa.SessionXaBranches;
import io.epona.protocol.BranchXid;
import io.epona.protocol.EponaUri;
import io.epona.protocol.scram.ScramVerifier;
import io.epona.protocol.wire.BranchVerb;
import io.epona.system.jms.JmsTest;
import jakarta.jms.JMSException;
import jakarta.jms.JMSSecurityException;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** On a broker with users, only those with the administrator role may administer it. */
class AdministratorsTest extends JmsTest {
    @Override
    protected BrokerBuilder store(BrokerBuilder builder) {
        Path users = directory.resolve("users.txt");
        try {
            ScramVerifier verifier = ScramVerifier.of("secret".toCharArray(), ScramVerifier.MIN_ITERATIONS);
            UsersFile.add(users, new User("ops", verifier, Set.of(User.ADMIN)));
            UsersFile.add(users, new User("alice", verifier, Set.of("other")));
        } catch (IOException e) {
            throw new AssertionError(e);
        }
        return super.store(builder).users(users).anonymous(true);
    }

    @Test
    void shouldAllowAdministrators() throws Exception {
        try (EponaAdmin admin = EponaAdmin.connect(uri(), "ops", "secret")) {
            admin.createQueue("q");
            assertEquals(1, admin.destinations("").size());
            admin.deleteQueue("q", false);
        }
    }

    @Test
    void shouldRejectOtherUsers() throws Exception {
        assertThrows(JMSSecurityException.class, () -> EponaAdmin.connect(uri(), "ops", "wrong"));
        for (String user : new String[] {null, "alice"}) {
            try (EponaAdmin admin = EponaAdmin.connect(uri(), user, "secret")) {
                List<Executable> attempts = List.of(
                        () -> admin.destinations(""),
                        () -> admin.subscriptions("t"),
                        () -> admin.createQueue("q"),
                        () -> admin.createTopic("t"),
                        () -> admin.deleteQueue("q", true),
                        () -> admin.deleteTopic("t", true),
                        () -> admin.purge("q", "", 1, _ -> {}),
                        () -> admin.move("q", "r", "", 1, _ -> {}));
                for (Executable attempt : attempts) {
                    JMSException e = assertThrows(JMSSecurityException.class, attempt);
                    assertEquals("EPONA-6003", e.getErrorCode());
                    assertTrue(e.getMessage().contains("role=admin"), e.getMessage());
                }
            }
        }
    }

    @Test
    void shouldLetOnlyAdministratorsCompleteBranches() throws Exception {
        BranchXid xid = BranchXid.of(7, new byte[] {1}, new byte[0]);
        try (XAConnection connection = new EponaXAConnectionFactory(uri()).createXAConnection("alice", "secret")) {
            XASession session = connection.createXASession();
            XAResource resource = session.getXAResource();
            resource.start(xid, XAResource.TMNOFLAGS);
            session.createProducer(session.createQueue("q")).send(session.createTextMessage("order"));
            resource.end(xid, XAResource.TMSUCCESS);
            resource.prepare(xid);
            assertEquals(1, resource.recover(XAResource.TMSTARTRSCAN | XAResource.TMENDRSCAN).length);
        }
        decide("alice", branches -> {
            assertThrows(JMSSecurityException.class, () -> branches.list(true));
            XAException e = assertThrows(XAException.class, () -> branches.complete(BranchVerb.OPERATOR_COMMIT, xid));
            assertTrue(e.getMessage().contains("EPONA-6003"), e.getMessage());
        });
        decide("ops", branches -> {
            assertEquals(1, branches.list(true).size());
            branches.complete(BranchVerb.OPERATOR_COMMIT, xid);
        });
    }

    private interface Decision {
        void by(SessionXaBranches branches) throws Exception;
    }

    private void decide(String user, Decision decision) throws Exception {
        ResumableConnection resumableConnection = ResumableConnection.connect(
                new BrokerUriAndCredentials(EponaUri.parse(uri()), Credentials.of(user, "secret")), _ -> {});
        try {
            resumableConnection.handshake("");
            decision.by(resumableConnection.openSession(false).branches());
        } finally {
            resumableConnection.close();
        }
    }
}
