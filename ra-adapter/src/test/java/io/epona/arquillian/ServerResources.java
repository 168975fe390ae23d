package io.epona.arquillian;

import jakarta.annotation.Resource;
import jakarta.enterprise.context.Dependent;
import jakarta.jms.ConnectionFactory;
import jakarta.transaction.UserTransaction;

/** The server's default resources. A test class itself can only have CDI beans injected. */
@Dependent
public class ServerResources {
    @Resource
    ConnectionFactory factory;

    @Resource
    UserTransaction transaction;
}
