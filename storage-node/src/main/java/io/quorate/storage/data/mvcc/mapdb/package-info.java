/**
 * The storage engine: current records in a MapDB tree, superseded ones in generations of log files.
 * The only package that imports MapDB.
 *
 * <p>Code that must close a file after a failure catches {@code Throwable} and rethrows it, because
 * a node survives two kinds of {@code Error}: the {@code InternalError} of a mapped file on a full
 * disk, and MapDB's {@code AssertionError} for a damaged file.
 */
package io.quorate.storage.data.mvcc.mapdb;
