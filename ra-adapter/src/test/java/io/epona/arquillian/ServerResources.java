package io.epona.arquillian;

import jakarta.annotation.Resource;
import jakarta.enterprise.context.Dependent;
import jakarta.jms.ConnectionFactory;
import jakarta.transaction.UserTransaction;

/** What the server injects by default. A test class itself gets CDI beans only. */
@Dependent
public class ServerResources {
    @Resource
    ConnectionFactory factory;

    @Resource
    UserTransaction transaction;
}
