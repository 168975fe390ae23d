package org.example;

import com.arjuna.ats.arjuna.common.ObjectStoreEnvironmentBean;
import com.arjuna.ats.arjuna.common.arjPropertyManager;
import com.arjuna.ats.arjuna.common.recoveryPropertyManager;
import com.arjuna.ats.arjuna.recovery.RecoveryManager;
import com.arjuna.ats.internal.jta.recovery.arjunacore.XARecoveryModule;
import com.arjuna.ats.internal.jta.resources.arjunacore.XAResourceRecord;
import com.arjuna.ats.internal.jta.resources.arjunacore.XAResourceRecordWrappingPlugin;
import com.arjuna.ats.jta.common.jtaPropertyManager;
import com.arjuna.ats.jta.recovery.XAResourceRecoveryHelper;
import com.arjuna.common.internal.util.propertyservice.BeanPopulator;
import io.epona.jms.EponaXAConnectionFactory;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import jakarta.transaction.RollbackException;
import jakarta.transaction.TransactionManager;
import java.util.List;
import javax.transaction.xa.XAResource;

/**
 * Moves messages from a queue of one broker to a queue of another. Arguments: their URIs, and a directory for the log.
 */
public final class NarayanaSample {
    public static void main(String[] arguments) throws Exception {
        configure("bridge-1", arguments[2]);
        try (XAConnection from = connect(arguments[0]);
                XAConnection to = connect(arguments[1])) {
            from.start();
            RecoveryManager recovery = RecoveryManager.manager(RecoveryManager.DIRECT_MANAGEMENT);
            recovery.initialize();
            XARecoveryModule module = XARecoveryModule.getRegisteredXARecoveryModule();
            module.addXAResourceRecoveryHelper(new Recovery(
                    new NamedResource("from", from.createXASession().getXAResource())));
            module.addXAResourceRecoveryHelper(
                    new Recovery(new NamedResource("to", to.createXASession().getXAResource())));
            recovery.startRecoveryManagerThread();
            moveAll(from.createXASession(), to.createXASession());
        }
    }

    private static XAConnection connect(String uri) throws JMSException {
        // XAResource.start and end then do not wait for the broker.
        String pipelined = uri + (uri.contains("?") ? "&" : "?") + "earlyBranchStarts=1&earlyBranchEnds=1";
        return new EponaXAConnectionFactory(pipelined).createXAConnection();
    }

    /** @param node a stable name for this process, unique among the processes that use these brokers */
    private static void configure(String node, String directory) throws Exception {
        arjPropertyManager.getCoreEnvironmentBean().setNodeIdentifier(node);
        jtaPropertyManager.getJTAEnvironmentBean().setXaRecoveryNodes(List.of(node));
        for (String store : new String[] {null, "communicationStore", "stateStore"}) {
            BeanPopulator.getNamedInstance(ObjectStoreEnvironmentBean.class, store)
                    .setObjectStoreDir(directory);
        }
        jtaPropertyManager.getJTAEnvironmentBean().setXAResourceRecordWrappingPlugin(new Names());
        recoveryPropertyManager.getRecoveryEnvironmentBean().setPeriodicRecoveryPeriod(10); // seconds
        recoveryPropertyManager.getRecoveryEnvironmentBean().setRecoveryBackoffPeriod(1);
    }

    private static void moveAll(XASession from, XASession to) throws Exception {
        TransactionManager manager = com.arjuna.ats.jta.TransactionManager.transactionManager();
        MessageConsumer consumer = from.createConsumer(from.createQueue("orders"));
        MessageProducer producer = to.createProducer(to.createQueue("orders"));
        while (true) {
            manager.begin();
            manager.getTransaction().enlistResource(new NamedResource("from", from.getXAResource()));
            manager.getTransaction().enlistResource(new NamedResource("to", to.getXAResource()));
            Message message = consumer.receive(1_000);
            if (message != null) {
                producer.send(message);
            }
            try {
                manager.commit();
            } catch (RollbackException e) {
                System.err.println("rolled back, the message will be redelivered: " + e);
            }
        }
    }

    /** Writes the name into the log. */
    private static final class Names implements XAResourceRecordWrappingPlugin {
        @Override
        public void transcribeWrapperData(XAResourceRecord branch) {
            branch.setJndiName(((NamedResource) branch.value()).getJndiName());
        }

        @Override
        public Integer getEISName(XAResource resource) {
            return 0;
        }

        @Override
        public String getEISName(Integer number) {
            return "";
        }
    }

    /** Hands recovery a resource that nothing else uses. */
    private record Recovery(XAResource resource) implements XAResourceRecoveryHelper {
        @Override
        public boolean initialise(String properties) {
            return true;
        }

        @Override
        public XAResource[] getXAResources() {
            return new XAResource[] {resource};
        }
    }
}
