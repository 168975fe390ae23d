<?xml version="1.0" encoding="UTF-8"?>
<connector xmlns="https://jakarta.ee/xml/ns/jakartaee" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="https://jakarta.ee/xml/ns/jakartaee https://jakarta.ee/xml/ns/jakartaee/connector_2_1.xsd" version="2.1" metadata-complete="true">
    <description>Connects a Jakarta EE server to Epona.</description>
    <display-name>Epona</display-name>
    <vendor-name>Epona</vendor-name>
    <eis-type>Jakarta Messaging</eis-type>
    <resourceadapter-version>0.1</resourceadapter-version>
    <license>
        <description>Apache License 2.0</description>
        <license-required>false</license-required>
    </license>
    <resourceadapter>
        <resourceadapter-class>io.epona.ra.EponaResourceAdapter</resourceadapter-class>
        <config-property>
            <description>The connection URI, such as epona://host1:7667,host2:7667. Default: a local broker with default settings.</description>
            <config-property-name>url</config-property-name>
            <config-property-type>java.lang.String</config-property-type>
        </config-property>
        <config-property>
            <description>The user name, if the broker requires authentication.</description>
            <config-property-name>userName</config-property-name>
            <config-property-type>java.lang.String</config-property-type>
        </config-property>
        <config-property>
            <description>The user's password.</description>
            <config-property-name>password</config-property-name>
            <config-property-type>java.lang.String</config-property-type>
            <config-property-confidential>true</config-property-confidential>
        </config-property>
        <outbound-resourceadapter>
            <!-- TomEE names each connection factory after its id. -->
            <connection-definition id="epona">
                <managedconnectionfactory-class>io.epona.ra.EponaManagedConnectionFactory</managedconnectionfactory-class>
                <config-property>
                    <description>The connection URI, such as epona://host1:7667,host2:7667. Default: the resource adapter's URI.</description>
                    <config-property-name>url</config-property-name>
                    <config-property-type>java.lang.String</config-property-type>
                </config-property>
                <config-property>
                    <description>The user name, if the broker requires authentication.</description>
                    <config-property-name>userName</config-property-name>
                    <config-property-type>java.lang.String</config-property-type>
                </config-property>
                <config-property>
                    <description>The user's password.</description>
                    <config-property-name>password</config-property-name>
                    <config-property-type>java.lang.String</config-property-type>
                    <config-property-confidential>true</config-property-confidential>
                </config-property>
                <config-property>
                    <description>The JMS client id. It is exclusive to one connection, so set the pool size to 1.</description>
                    <config-property-name>clientId</config-property-name>
                    <config-property-type>java.lang.String</config-property-type>
                </config-property>
                <config-property>
                    <description>Whether sessions have local transactions and client acknowledgement outside a JTA transaction. Default: false.</description>
                    <config-property-name>honorSessionMode</config-property-name>
                    <config-property-type>java.lang.Boolean</config-property-type>
                </config-property>
                <connectionfactory-interface>jakarta.jms.ConnectionFactory</connectionfactory-interface>
                <connectionfactory-impl-class>io.epona.ra.ServerConnectionFactory</connectionfactory-impl-class>
                <connection-interface>java.lang.AutoCloseable</connection-interface>
                <connection-impl-class>io.epona.ra.outbound.Lease</connection-impl-class>
            </connection-definition>
            <connection-definition id="epona-queues">
                <managedconnectionfactory-class>io.epona.ra.EponaManagedQueueConnectionFactory</managedconnectionfactory-class>
                <config-property>
                    <config-property-name>url</config-property-name>
                    <config-property-type>java.lang.String</config-property-type>
                </config-property>
                <config-property>
                    <config-property-name>userName</config-property-name>
                    <config-property-type>java.lang.String</config-property-type>
                </config-property>
                <config-property>
                    <config-property-name>password</config-property-name>
                    <config-property-type>java.lang.String</config-property-type>
                    <config-property-confidential>true</config-property-confidential>
                </config-property>
                <config-property>
                    <config-property-name>clientId</config-property-name>
                    <config-property-type>java.lang.String</config-property-type>
                </config-property>
                <config-property>
                    <config-property-name>honorSessionMode</config-property-name>
                    <config-property-type>java.lang.Boolean</config-property-type>
                </config-property>
                <connectionfactory-interface>jakarta.jms.QueueConnectionFactory</connectionfactory-interface>
                <connectionfactory-impl-class>io.epona.ra.ServerConnectionFactory</connectionfactory-impl-class>
                <connection-interface>java.lang.AutoCloseable</connection-interface>
                <connection-impl-class>io.epona.ra.outbound.Lease</connection-impl-class>
            </connection-definition>
            <connection-definition id="epona-topics">
                <managedconnectionfactory-class>io.epona.ra.EponaManagedTopicConnectionFactory</managedconnectionfactory-class>
                <config-property>
                    <config-property-name>url</config-property-name>
                    <config-property-type>java.lang.String</config-property-type>
                </config-property>
                <config-property>
                    <config-property-name>userName</config-property-name>
                    <config-property-type>java.lang.String</config-property-type>
                </config-property>
                <config-property>
                    <config-property-name>password</config-property-name>
                    <config-property-type>java.lang.String</config-property-type>
                    <config-property-confidential>true</config-property-confidential>
                </config-property>
                <config-property>
                    <config-property-name>clientId</config-property-name>
                    <config-property-type>java.lang.String</config-property-type>
                </config-property>
                <config-property>
                    <config-property-name>honorSessionMode</config-property-name>
                    <config-property-type>java.lang.Boolean</config-property-type>
                </config-property>
                <connectionfactory-interface>jakarta.jms.TopicConnectionFactory</connectionfactory-interface>
                <connectionfactory-impl-class>io.epona.ra.ServerConnectionFactory</connectionfactory-impl-class>
                <connection-interface>java.lang.AutoCloseable</connection-interface>
                <connection-impl-class>io.epona.ra.outbound.Lease</connection-impl-class>
            </connection-definition>
            <transaction-support>XATransaction</transaction-support>
            <authentication-mechanism>
                <authentication-mechanism-type>BasicPassword</authentication-mechanism-type>
                <credential-interface>jakarta.resource.spi.security.PasswordCredential</credential-interface>
            </authentication-mechanism>
            <reauthentication-support>false</reauthentication-support>
        </outbound-resourceadapter>
        <inbound-resourceadapter>
            <messageadapter>
                <messagelistener>
                    <messagelistener-type>jakarta.jms.MessageListener</messagelistener-type>
                    <activationspec>
                        <activationspec-class>io.epona.ra.EponaActivationSpec</activationspec-class>
                    </activationspec>
                </messagelistener>
            </messageadapter>
        </inbound-resourceadapter>
        <adminobject>
            <adminobject-interface>jakarta.jms.Queue</adminobject-interface>
            <adminobject-class>io.epona.ra.AdministeredQueue</adminobject-class>
            <config-property>
                <description>The queue's name at the broker.</description>
                <config-property-name>name</config-property-name>
                <config-property-type>java.lang.String</config-property-type>
            </config-property>
            <config-property>
                <description>An alias of name. Liberty sets it from a JMSDestinationDefinition.</description>
                <config-property-name>destinationName</config-property-name>
                <config-property-type>java.lang.String</config-property-type>
            </config-property>
        </adminobject>
        <adminobject>
            <adminobject-interface>jakarta.jms.Topic</adminobject-interface>
            <adminobject-class>io.epona.ra.AdministeredTopic</adminobject-class>
            <config-property>
                <description>The topic's name at the broker.</description>
                <config-property-name>name</config-property-name>
                <config-property-type>java.lang.String</config-property-type>
            </config-property>
            <config-property>
                <description>An alias of name. Liberty sets it from a JMSDestinationDefinition.</description>
                <config-property-name>destinationName</config-property-name>
                <config-property-type>java.lang.String</config-property-type>
            </config-property>
        </adminobject>
    </resourceadapter>
</connector>
