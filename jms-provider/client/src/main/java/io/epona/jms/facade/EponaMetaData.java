package io.epona.jms.facade;

import io.epona.protocol.message.SenderProperties;
import jakarta.jms.ConnectionMetaData;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.function.BooleanSupplier;

/** The provider's name, versions and supported JMSX properties. Thread-safe. */
final class EponaMetaData implements ConnectionMetaData {
    /** The JMS 2.0 client is generated from this source. */
    private static final boolean IS_JAVAX = ConnectionMetaData.class.getName().startsWith("javax");

    private static final int JMS_MAJOR = IS_JAVAX ? 2 : 3;
    private static final int JMS_MINOR = IS_JAVAX ? 0 : 1;
    private static final int MAJOR = 0;
    private static final int MINOR = 1;

    private final BooleanSupplier verifiesSender;

    /** @param verifiesSender whether the broker sets {@code JMSXUserID} */
    EponaMetaData(BooleanSupplier verifiesSender) {
        this.verifiesSender = verifiesSender;
    }

    @Override
    public String getJMSVersion() {
        return JMS_MAJOR + "." + JMS_MINOR;
    }

    @Override
    public int getJMSMajorVersion() {
        return JMS_MAJOR;
    }

    @Override
    public int getJMSMinorVersion() {
        return JMS_MINOR;
    }

    @Override
    public String getJMSProviderName() {
        return "Epona";
    }

    @Override
    public String getProviderVersion() {
        return MAJOR + "." + MINOR;
    }

    @Override
    public int getProviderMajorVersion() {
        return MAJOR;
    }

    @Override
    public int getProviderMinorVersion() {
        return MINOR;
    }

    @Override
    public Enumeration<String> getJMSXPropertyNames() {
        List<String> names = new ArrayList<>(List.of("JMSXDeliveryCount", "JMSXGroupID", "JMSXGroupSeq"));
        if (verifiesSender.getAsBoolean()) {
            names.add(SenderProperties.USER_ID);
        }
        return Collections.enumeration(names);
    }
}
