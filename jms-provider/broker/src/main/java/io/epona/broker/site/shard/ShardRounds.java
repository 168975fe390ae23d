package io.epona.broker.site.shard;

import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.site.ShardStep;
import io.epona.broker.site.SitePhase;
import io.epona.broker.site.SiteStatus;
import io.epona.broker.storage.site.SiteMark;
import io.epona.broker.storage.site.SiteRole;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.shard.ShardCut;
import io.epona.protocol.shard.ShardSets;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/** Does one step on several shards, and waits for them, within one command's timeout. One thread; blocks. */
public final class ShardRounds {
    private static final long POLL_MS = 20;

    private final Executor executor;
    private final LongSupplier nanoTime;
    private final LongConsumer sleeper;
    private final long timeoutMs;
    private final long startedNs;

    /**
     * @param executor runs each shard's call
     * @param sleeper blocks for so many milliseconds
     */
    public ShardRounds(Executor executor, LongSupplier nanoTime, LongConsumer sleeper, long timeoutMs) {
        this.executor = executor;
        this.nanoTime = nanoTime;
        this.sleeper = sleeper;
        this.timeoutMs = timeoutMs;
        startedNs = nanoTime.getAsLong();
    }

    /** Whether a shard has got as far as a command waits for. Throws if it never will. */
    interface Goal {
        boolean isReached(SiteStatus status) throws RequestRejectedException;
    }

    Map<ShardPort, SiteStatus> run(Collection<ShardPort> shards, ShardStep step)
            throws IOException, RequestRejectedException {
        Map<ShardPort, SiteStatus> statuses = new LinkedHashMap<>();
        run(shards, step, _ -> ShardCut.NONE).forEach((shard, result) -> statuses.put(shard, result.status()));
        return statuses;
    }

    /** Does a step on all shards in parallel, and waits for them. Every shard gets the step, even if another fails. */
    Map<ShardPort, ShardStep.Result> run(
            Collection<ShardPort> shards, ShardStep step, Function<ShardPort, ShardCut> cuts)
            throws IOException, RequestRejectedException {
        Map<ShardPort, CompletableFuture<ShardStep.Result>> calls = new LinkedHashMap<>();
        shards.forEach(shard ->
                calls.put(shard, CompletableFuture.supplyAsync(() -> call(shard, step, cuts.apply(shard)), executor)));
        try {
            CompletableFuture.allOf(calls.values().toArray(CompletableFuture[]::new))
                    .join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof RequestRejectedException rejection) {
                throw rejection;
            } else if (e.getCause() instanceof IOException failure) {
                throw failure;
            }
            throw e;
        }
        Map<ShardPort, ShardStep.Result> results = new LinkedHashMap<>();
        calls.forEach((shard, call) -> results.put(shard, call.join()));
        return results;
    }

    private static ShardStep.Result call(ShardPort shard, ShardStep step, ShardCut cut) {
        try {
            return shard.call(step, cut);
        } catch (IOException | RequestRejectedException e) {
            throw new CompletionException(e);
        }
    }

    /** Repeats a query until all shards have reached a goal. */
    Map<ShardPort, SiteStatus> await(Collection<ShardPort> shards, ShardStep query, String what, Goal goal)
            throws IOException, RequestRejectedException {
        while (true) {
            Map<ShardPort, SiteStatus> statuses = run(shards, query);
            List<String> behind = new ArrayList<>();
            for (SiteStatus status : statuses.values()) {
                if (!goal.isReached(status)) {
                    behind.add("shard=" + status.shard().number() + " problem="
                            + status.problem().kind().label());
                }
            }
            if (behind.isEmpty()) {
                return statuses;
            } else if (!pause(POLL_MS, timeoutMs)) {
                throw new IOException(
                        "timed out waiting for " + what + ": waitedMs=" + timeoutMs + " " + String.join(" ", behind));
            }
        }
    }

    Map<ShardPort, SiteStatus> awaitServing(Collection<ShardPort> shards) throws IOException, RequestRejectedException {
        return await(shards, ShardStep.STATUS, "all shards to serve", status -> status.phase() == SitePhase.SERVING);
    }

    /** Sleeps and returns true, unless the command has already taken as long as the limit or its timeout. */
    boolean pause(long pauseMs, long limitMs) {
        boolean hasTime =
                TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong() - startedNs) < Math.min(limitMs, timeoutMs);
        if (hasTime) {
            sleeper.accept(pauseMs);
        }
        return hasTime;
    }

    /**
     * Fetches the shards' statuses before a change. It rejects the command if a site does not respond, is no shard, or
     * has the same shard number as another.
     */
    Map<ShardPort, SiteStatus> survey(Collection<ShardPort> shards) throws RequestRejectedException {
        Map<ShardPort, SiteStatus> statuses;
        try {
            statuses = run(shards, ShardStep.STATUS);
        } catch (IOException e) {
            throw rejection(e.getMessage());
        }
        List<Integer> numbers = numbersOf(statuses.values());
        if (numbers.contains(SiteMark.NO_SHARD)) {
            throw rejection("site is not one of several shards, or is not seeded: site="
                    + List.copyOf(shards).get(numbers.indexOf(SiteMark.NO_SHARD)));
        } else if (Set.copyOf(numbers).size() < numbers.size()) {
            throw rejection("name each shard once, at one site: named=" + numbers);
        }
        return statuses;
    }

    static List<Integer> numbersOf(Collection<SiteStatus> statuses) {
        return statuses.stream().map(status -> status.shard().number()).toList();
    }

    static List<ShardPort> select(Map<ShardPort, SiteStatus> statuses, Predicate<SiteStatus> condition) {
        return statuses.keySet().stream()
                .filter(shard -> condition.test(statuses.get(shard)))
                .toList();
    }

    static void requireAll(int shards, Collection<SiteStatus> named) throws RequestRejectedException {
        int missing = shards & ~ShardSets.of(numbersOf(named));
        if (missing != 0) {
            throw rejection(
                    "shards change their roles together, give a --site for each: missing=" + ShardSets.list(missing));
        }
    }

    /**
     * Returns the limits for promoting each standby alone, at the last mark that it has stored. Unlike a real cut,
     * these marks are not consistent with each other. A fenced site applies nothing more.
     */
    static ShardCut alone(Collection<SiteStatus> standbys) {
        List<ShardCut.Part> parts = standbys.stream()
                .map(status -> status.state()
                        .cutPart(
                                status.shard().number(),
                                status.role() == SiteRole.FENCED
                                        ? 0
                                        : status.shard().stored().sequence()))
                .toList();
        return new ShardCut(0, parts, Set.of(), Set.of());
    }

    static RequestRejectedException rejection(String reason) {
        return new RequestRejectedException(ErrorCode.ILLEGAL_STATE, reason);
    }
}
