package io.epona.broker.users;

import io.epona.broker.settings.NamePattern;
import io.epona.broker.settings.pattern.QueueTemplates;
import io.epona.broker.users.PermissionRule.DestinationPattern;
import io.epona.protocol.Wildcards;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Decides a permission that reveals the messages of a queue, which the broker may have moved there from elsewhere. An
 * allow rule counts if it names the queue, or if the user has the permission on the {@linkplain DeadLetterSources
 * sources} too. Otherwise the next rule decides. For one decision.
 */
final class DeadLetterPermissionCheck {
    /** A source can be a dead-letter queue in turn. Only a rule that names the queue opens a longer chain. */
    private static final int MAX_CHAIN = 16;

    private final PermissionRules rules;
    private final DeadLetterSources sources;
    private final Set<String> roles;
    private final Permission permission;

    /** Whether the user has the permission on a source. One that is being decided counts as open, to end a cycle. */
    private final Map<Source, Boolean> isOpen = new HashMap<>();

    /** @param isPattern false for one queue, even if its name has wildcard characters */
    private record Source(PermissionScope scope, boolean isPattern) {}

    DeadLetterPermissionCheck(
            PermissionRules rules, DeadLetterSources sources, Set<String> roles, Permission permission) {
        this.rules = rules;
        this.sources = sources;
        this.roles = roles;
        this.permission = permission;
    }

    AuthorizationDecision decide(PermissionScope queue) {
        return decide(queue, false, 0);
    }

    /** @param depth 0 for the queue that the user asks for */
    private AuthorizationDecision decide(PermissionScope queue, boolean isPattern, int depth) {
        List<PermissionScope> candidates = isPattern ? sources.ofAll(queue.name()) : sources.of(queue.name());
        AuthorizationDecision refusal = PermissionRules.NO_RULE;
        for (PermissionRule rule : rules.candidatesFor(queue)) {
            if (!rule.appliesTo(roles, permission) || !rule.decides(queue, isPattern)) {
                continue;
            } else if (!rule.isAllowing()) {
                return new AuthorizationDecision(false, rule.line(), rule.text(), refusal.hint());
            }
            Optional<PermissionScope> closed = candidates.stream()
                    .filter(source ->
                            !names(rule, queue, source) && !isOpen(sourceOf(queue, isPattern, source), depth + 1))
                    .findFirst();
            if (closed.isEmpty()) {
                return rule.decision();
            }
            refusal = new AuthorizationDecision(false, rule.line(), rule.text(), hint(rule, closed.get()));
        }
        return refusal;
    }

    /** The queue {@code DLQ.a.#} is named after the queue {@code a.#}, and not after all queues that match that. */
    private Source sourceOf(PermissionScope queue, boolean isPattern, PermissionScope source) {
        boolean isOneQueue = !isPattern && sources.isNamedAfter(queue.name(), source.name());
        return new Source(source, !isOneQueue && NamePattern.isPattern(source.name()));
    }

    private static String hint(PermissionRule rule, PermissionScope source) {
        return "queue may have messages of a destination that the user may not read, add a rule that names the queue:"
                + " source=" + (source.isTemporary() ? QueueTemplates.TEMPORARY : source) + " tooGeneralLine="
                + rule.line();
    }

    /** Whether a rule has the queue's name, or a pattern that tells it from its source, as {@code DLQ.#} does. */
    private static boolean names(PermissionRule rule, PermissionScope queue, PermissionScope source) {
        return rule.destinations().stream()
                .filter(destination -> destination.kind() == PermissionScope.Kind.QUEUE)
                .map(DestinationPattern::pattern)
                .filter(pattern -> pattern.matches(queue.name()))
                .anyMatch(pattern -> !NamePattern.isPattern(pattern.text())
                        || !pattern.covers(source.name()) && hasAddedWord(pattern, queue, source));
    }

    /** Whether a pattern spells out a word that the queue's name adds to its source's, such as {@code DLQ}. */
    private static boolean hasAddedWord(NamePattern pattern, PermissionScope queue, PermissionScope source) {
        List<String> added = new ArrayList<>(List.of(Wildcards.words(queue.name())));
        List.of(Wildcards.words(source.name())).forEach(added::remove);
        added.removeIf(Wildcards::isPattern);
        return !Collections.disjoint(added, List.of(Wildcards.words(pattern.text())));
    }

    private boolean isOpen(Source source, int depth) {
        Boolean known = isOpen.putIfAbsent(source, true);
        if (known != null) {
            return known;
        }
        boolean isPermitted = depth <= MAX_CHAIN && isPermitted(source, depth);
        isOpen.put(source, isPermitted);
        return isPermitted;
    }

    private boolean isPermitted(Source candidate, int depth) {
        PermissionScope source = candidate.scope();
        if (source.isTemporary()) {
            // No rule opens the replies of others. Whoever moves shards must be able to take their dead letters along.
            return rules.decide(roles, Permission.ADMINISTER, PermissionScope.BROKER)
                    .isAllowed();
        } else if (source.kind() == PermissionScope.Kind.QUEUE) {
            return decide(source, candidate.isPattern(), depth).isAllowed();
        }
        Permission onTopic = permission == Permission.BROWSE ? Permission.RECEIVE : permission;
        // Most sources are queues, and a topic of the same name that probably never existed must not close theirs.
        return rules.decide(roles, onTopic, source).isAllowed()
                || !rules.reserves(source, roles, onTopic) && !sources.exists(source);
    }
}
