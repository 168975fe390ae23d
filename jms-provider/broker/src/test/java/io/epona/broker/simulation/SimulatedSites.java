package io.epona.broker.simulation;

import io.epona.broker.settings.SiteSettings;
import io.epona.broker.site.LinkFailure;
import io.epona.broker.site.SiteAgent;
import io.epona.broker.site.SitePhase;
import io.epona.broker.site.SiteProblem;
import io.epona.broker.site.SiteStatus;
import io.epona.broker.storage.site.MarkId;
import io.epona.broker.storage.site.SiteRole;
import io.epona.testing.driver.RestartKind;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/** Sites and their links, which take turns in an order that a seed decides. */
final class SimulatedSites {
    /** How far the clocks move when nothing has work. */
    static final long IDLE_NS = TimeUnit.MILLISECONDS.toNanos(40);

    private static final long DEADLINE_NS = TimeUnit.SECONDS.toNanos(90);
    private static final int MAX_TURNS = 2_000_000;

    /** The site that starts as the primary. */
    final SimulatedSite first;

    final SimulatedSite second;
    private final Random random;
    private final Map<SimulatedSite, SimulatedSiteLink> links = new LinkedHashMap<>();
    private final List<SimulatedSite> all = new ArrayList<>();
    private Runnable beforeTurn = () -> {};
    private boolean isRoleForced = true;

    /** The first site gets the settings at its next start, and the second is down. */
    SimulatedSites(SimulatedSite first, SiteSettings settings, long seed) {
        this.first = first;
        random = new Random(seed);
        if (first.cluster() != null) {
            first.cluster().tearBatches(random);
        }
        second = first.newPartner();
        first.configure(settings);
        second.configure(settings);
        second.setStartsAsStandby(true);
        add(first, second);
        add(second, first);
    }

    void add(SimulatedSite site, SimulatedSite partner) {
        all.add(site);
        links.put(site, new SimulatedSiteLink(site, partner, random));
    }

    List<SimulatedSite> all() {
        return all;
    }

    SimulatedSite partnerOf(SimulatedSite site) {
        return site == first ? second : first;
    }

    SimulatedSiteLink linkFrom(SimulatedSite site) {
        return links.get(site);
    }

    void setPartitioned(boolean isCut) {
        links.values().forEach(link -> link.cut(isCut, isCut));
    }

    /** Each site responds without its status, until the next {@link #setPartitioned}. */
    void refuse(LinkFailure.Kind kind) {
        links.values().forEach(link -> link.refuse(kind));
    }

    /** Lets a broker that is new to sites serve without a role until its standby connects. */
    void allowServingWithoutRole() {
        isRoleForced = false;
    }

    void setFaultPercent(int percent) {
        links.values().forEach(link -> link.setFaultPercent(percent));
    }

    void beforeEachTurn(Runnable action) {
        beforeTurn = action;
    }

    /**
     * Runs a site or a link that has work; returns whether there was one.
     *
     * @param withClients the site whose core and journal the caller runs; null for none
     */
    boolean turn(SimulatedSite withClients) {
        advanceTo(nowNs());
        beforeTurn.run();
        int actors = 2 * all.size();
        int start = random.nextInt(actors);
        for (int i = start; i < start + actors; i++) {
            SimulatedSite site = all.get(i % actors / 2);
            if (i % 2 == 0 ? linkFrom(site).turn() : turn(site, site == withClients)) {
                return true;
            }
        }
        return false;
    }

    private static boolean turn(SimulatedSite site, boolean hasClients) {
        return hasClients ? site.followPhase() : site.turn();
    }

    long nowNs() {
        return Math.max(first.loop.nowNs(), second.loop.nowNs());
    }

    private void advanceTo(long ns) {
        all.forEach(site -> site.loop.pass(Math.max(0, ns - site.loop.nowNs())));
    }

    /** Runs without clients until a condition holds. */
    void await(BooleanSupplier condition, String what) {
        long endNs = nowNs() + DEADLINE_NS;
        for (int turns = 0; !condition.getAsBoolean(); turns++) {
            if (nowNs() > endNs || turns > MAX_TURNS) {
                throw new AssertionError("sites do not reach " + what + ": turns=" + turns + this);
            } else if (!turn(null)) {
                advanceTo(nowNs() + IDLE_NS);
            }
        }
    }

    /** Follows the manual for a site without a role: stops a primary that responds, and forces a promotion. */
    void awaitServing(SimulatedSite site) {
        await(
                () -> {
                    boolean lacksRole = isRoleForced
                            && site.hasAgent()
                            && site.isServing()
                            && site.status().role() == SiteRole.NONE;
                    if (lacksRole) {
                        site.command(SiteAgent::promote);
                    } else if (site.problem() == SiteProblem.Kind.NO_ROLE
                            && site.command(SiteAgent::promote).isPresent()
                            && partnerOf(site).isUp()) {
                        partnerOf(site).stop(RestartKind.KILL);
                    }
                    return site.isServing();
                },
                "a serving site");
    }

    void idle(long ms) {
        long endNs = nowNs() + TimeUnit.MILLISECONDS.toNanos(ms);
        await(() -> nowNs() >= endNs, "a rest");
    }

    /** Whether a site serves, and its standby has acknowledged the last mark. */
    boolean isFollowed(SimulatedSite primary) {
        SiteStatus own = primary.status();
        SiteStatus standby = partnerOf(primary).status();
        return primary.isServing()
                && standby.role() == SiteRole.STANDBY
                && standby.phase() == SitePhase.PASSIVE
                && standby.mark().equals(own.mark())
                && own.lag().equals(SiteStatus.Lag.NONE)
                && !own.problem().exists()
                && !standby.problem().exists();
    }

    /** Runs until the standby has all effects, which a mark follows within 50 ms. */
    void catchUp(SimulatedSite primary) {
        MarkId mark;
        do {
            await(() -> isFollowed(primary), "a standby without lag");
            mark = primary.status().mark();
            idle(250);
        } while (!isFollowed(primary) || !mark.equals(primary.status().mark()));
    }

    /** Whether the site's problem tells the operator to reseed it. */
    static boolean needsBootstrap(SimulatedSite site) {
        SiteStatus status = site.status();
        SiteProblem.Kind kind = status.problem().kind();
        return status.phase() == SitePhase.PASSIVE
                && (status.role() == SiteRole.FENCED
                        || status.role() == SiteRole.STANDBY
                                && (kind == SiteProblem.Kind.CUT_OFF
                                        || kind == SiteProblem.Kind.DIVERGED
                                        || kind == SiteProblem.Kind.OTHER_DEPLOYMENT));
    }

    /** Does what the manual says; returns whether the site has agreed. */
    static boolean reseed(SimulatedSite site) {
        if (site.cluster() == null) {
            return site.command(SiteAgent::reseed).isEmpty();
        }
        site.empty();
        site.start();
        return true;
    }

    @Override
    public String toString() {
        return all.stream()
                .map(site -> "\n  cluster=" + (site.cluster() != null) + " " + site.status())
                .collect(Collectors.joining());
    }
}
