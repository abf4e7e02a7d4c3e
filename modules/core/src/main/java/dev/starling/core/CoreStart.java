package dev.starling.core;

import dev.starling.core.port.EventSink;
import dev.starling.core.port.StateJournal;
import dev.starling.core.port.Transport;
import dev.starling.core.problem.Problems;
import dev.starling.core.session.ProtocolList;
import dev.starling.core.slice.Slices;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * What each step of a node's assembly may use: the arguments of {@link SwarmCore}, and two parts
 * that all protocols share. No protocol may keep it, or the state from the journal would stay in
 * memory.
 */
record CoreStart(
    CoreConfig config,
    Slices slices,
    long incarnation,
    StateJournal.Image kept,
    @Nullable StateJournal journal,
    RandomGenerator random,
    Transport transport,
    EventSink events,
    Problems problems,
    ProtocolList protocols) {}
