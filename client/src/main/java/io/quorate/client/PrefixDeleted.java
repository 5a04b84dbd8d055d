package io.quorate.client;

import java.util.Optional;

/**
 * The result of a deletion by prefix.
 *
 * @param undoPosition the position that a revert needs to undo it; empty if the gateway could not
 *     find it
 */
public record PrefixDeleted(long keys, Optional<String> undoPosition) {}
