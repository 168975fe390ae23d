package io.epona.perf.appserver.application;

import jakarta.annotation.Resource;
import jakarta.ejb.EJBException;
import jakarta.ejb.Stateless;
import jakarta.inject.Inject;
import jakarta.transaction.RollbackException;
import jakarta.transaction.SystemException;
import jakarta.transaction.TransactionManager;
import java.sql.SQLException;

/** Runs the transactions of the message-driven beans with a {@link NoOpResource} in place of the broker. */
@Stateless
public class FloorBean {
    @Resource(lookup = "java:/TransactionManager")
    private TransactionManager transactions;

    @Inject
    private OrderTable orders;

    public void process(long id, boolean isInserting) {
        try {
            transactions.getTransaction().enlistResource(new NoOpResource());
            if (isInserting) {
                orders.insert(id);
            }
        } catch (RollbackException | SystemException | SQLException e) {
            throw new EJBException(e);
        }
    }
}
