package io.quorate.gateway.watch;

/**
 * What a feed knows about the last change of its shards.
 *
 * @param lastChange the last change that it has seen; 0 if it has seen none
 * @param unseenUpTo it has seen all changes after this revision, up to its position
 */
public record FeedProgress(long lastChange, long unseenUpTo) {}
