/**
 * Applies transactions, and a group's steps in the two-phase commit of those over several groups.
 */
package io.quorate.storage.data.apply.txn;
