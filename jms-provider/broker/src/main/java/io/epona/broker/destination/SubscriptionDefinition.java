package io.epona.broker.destination;

import io.epona.broker.message.selector.MessageSelector;

/**
 * The topic, selector and options of a subscription. Opening it with different ones makes it a different subscription.
 *
 * @param selector null for all messages
 * @param isShared whether it may have several consumers
 * @param isNoLocal whether it excludes messages from its own connection or client id
 */
public record SubscriptionDefinition(Topic topic, MessageSelector selector, boolean isShared, boolean isNoLocal) {
    public boolean isSame(String topicName, String selectorText, boolean hasNoLocal) {
        return topic.name().equals(topicName)
                && SelectorTextParser.text(selector).equals(selectorText)
                && isNoLocal == hasNoLocal;
    }
}
