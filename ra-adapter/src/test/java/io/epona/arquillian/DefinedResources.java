package io.epona.arquillian;

import jakarta.annotation.Resource;
import jakarta.enterprise.context.Dependent;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSConnectionFactoryDefinition;
import jakarta.jms.JMSDestinationDefinition;
import jakarta.jms.Queue;
import jakarta.jms.XAConnectionFactory;

/** Defines connection factories and a queue, and has them injected. */
@JMSConnectionFactoryDefinition(name = "java:app/jms/factory")
@JMSConnectionFactoryDefinition(name = "java:module/jms/identified", clientId = "defined", resourceAdapter = "epona")
@JMSConnectionFactoryDefinition(name = "java:global/jms/local", transactional = false)
@JMSDestinationDefinition(name = "java:comp/jms/unnamed", interfaceName = "jakarta.jms.Queue")
@Dependent
public class DefinedResources {
    @Resource(lookup = "java:app/jms/factory")
    ConnectionFactory factory;

    @Resource(lookup = "java:module/jms/identified")
    ConnectionFactory identified;

    @Resource(lookup = "java:global/jms/local")
    ConnectionFactory local;

    @Resource(lookup = "java:/JmsXA")
    XAConnectionFactory xa;

    @Resource(lookup = "java:comp/jms/unnamed")
    Queue unnamed;

    @Resource(lookup = "java:app/jms/described")
    Queue described;

    @Resource(lookup = "java:app/jms/fromClient")
    Queue fromClient;
}
