/** The port of the storage engine: one group's state, with the versions of the history window. */
package io.quorate.storage.data.mvcc;
