package io.quorate.storage.data.apply;

import io.quorate.storage.data.apply.state.StateChecksum;

/**
 * A replica's state checksum at a checkpoint entry.
 *
 * @param index the log index of the checkpoint entry
 * @param checksum of the whole state, {@link StateChecksum#ofState}
 * @param revision the state's revision at that entry
 * @param comparedRevision the newest revision whose checksum was compared with the leader's, -1
 *     before the first comparison; equal to {@code revision} once all writes so far were compared
 */
public record Checkpoint(long index, long checksum, long revision, long comparedRevision) {}
