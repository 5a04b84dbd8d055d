/**
 * The storage engine: current records in a MapDB tree, superseded ones in generations of log files.
 * The only package that imports MapDB.
 */
package io.quorate.storage.mvcc.mapdb;
