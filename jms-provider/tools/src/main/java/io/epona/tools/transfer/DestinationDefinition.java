package io.epona.tools.transfer;

import static io.epona.protocol.row.Column.Omit.IF_EMPTY;

import io.epona.broker.destination.policy.DeadLetterRoutes;
import io.epona.broker.destination.policy.RouteTable;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.settings.DeliveryPolicy;
import io.epona.broker.settings.DestinationProperties;
import io.epona.protocol.row.Column;
import io.epona.protocol.row.Row;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;

/**
 * A queue or topic with its own properties.
 *
 * @param properties a null value stands for a property that is not set
 */
public record DestinationDefinition(DestinationUri uri, SortedMap<String, String> properties)
        implements BrokerDefinition {
    static DestinationDefinition of(ImportedFields fields) throws InvalidImportException {
        DestinationUri uri = fields.permanentDestination("destination");
        SortedMap<String, String> properties = fields.texts("properties");
        try {
            // As the broker stores them: without units.
            properties.putAll(DestinationProperties.NONE.with(properties).values());
            RouteTable.parse(uri.name(), !uri.isQueue(), DestinationProperties.NONE.with(properties));
            for (String key : List.of("deadLetterQueue", "expiryQueue")) {
                if (properties.get(key) != null && !properties.get(key).isEmpty()) {
                    DeadLetterRoutes.checkName(DeliveryPolicy.queueOf(properties.get(key), uri.name()));
                }
            }
        } catch (IllegalArgumentException | RequestRejectedException e) {
            throw new InvalidImportException(e.getMessage());
        }
        return new DestinationDefinition(uri, properties);
    }

    @Override
    public String kind() {
        return "destination";
    }

    @Override
    public String describe() {
        return "destination=" + uri;
    }

    @Override
    public Row row() {
        return new Columns(uri.toString(), properties);
    }

    private record Columns(
            String destination, @Column(omit = IF_EMPTY) Map<String, String> properties) implements Row {}
}
