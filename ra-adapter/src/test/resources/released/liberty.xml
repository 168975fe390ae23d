<server description="Message-driven beans on Epona">
    <featureManager>
        <feature>enterpriseBeansLite-4.0</feature>
        <feature>mdb-4.0</feature>
        <feature>messaging-3.1</feature>
        <feature>connectors-2.1</feature>
        <feature>cdi-4.0</feature>
        <feature>jdbc-4.3</feature>
    </featureManager>

    <!-- The environment's EPONA_URL counts more. -->
    <variable name="epona.url" defaultValue="epona://127.0.0.1:7667" />
    <resourceAdapter id="epona" location="${server.config.dir}/epona.rar">
        <properties.epona url="${epona.url}" />
    </resourceAdapter>
    <jmsConnectionFactory id="DefaultJMSConnectionFactory">
        <properties.epona />
        <connectionManager maxPoolSize="20" />
    </jmsConnectionFactory>
    <!-- Liberty takes the destination of a bean for a name of its own. -->
    <jmsQueue id="orders" jndiName="orders">
        <properties.epona name="orders" />
    </jmsQueue>
    <jmsActivationSpec id="orders/OrderBean">
        <properties.epona />
    </jmsActivationSpec>
    <ejbApplication id="orders" name="orders" location="orders.jar" />
</server>
