package io.epona.broker.simulation;

import io.epona.protocol.wire.BranchVerb;
import java.util.EnumSet;
import java.util.Set;
import java.util.TreeSet;

/** What the runs have put on the wire, to find what the generator leaves out. */
final class Coverage {
    /** The template ids of frames in both directions. */
    final Set<Integer> templates = new TreeSet<>();

    final Set<String> properties = new TreeSet<>();
    final Set<BranchVerb> verbs = EnumSet.noneOf(BranchVerb.class);
}
