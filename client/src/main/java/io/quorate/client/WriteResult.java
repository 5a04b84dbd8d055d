package io.quorate.client;

/** The result of a put or an append: the key's metadata after the write. */
public record WriteResult(boolean created, long modRevision, long createRevision, long version) {}
