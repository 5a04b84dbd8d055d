package io.quorate.proto.op;

/**
 * Marks the revision at which a group applied its part of a transaction that changed keys in
 * several groups.
 *
 * @param transactionId the commit number, which all parts share
 * @param parts the number of groups in which the transaction changed keys
 */
public record TransactionPart(long revision, long transactionId, int parts) {}
