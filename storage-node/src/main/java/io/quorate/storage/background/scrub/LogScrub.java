package io.quorate.storage.background.scrub;

import java.util.function.BiPredicate;
import java.util.function.IntConsumer;
import java.util.function.Predicate;

/**
 * The two scrubs of a node's Raft log. Both block, remove the damage that they find if they can,
 * and return whether they found any. They pass the bytes that they have read to their consumer.
 *
 * @param segments checks the segments, which all groups share
 * @param entries checks the entries of the group with the given id
 */
public record LogScrub(Predicate<IntConsumer> segments, BiPredicate<String, IntConsumer> entries) {}
