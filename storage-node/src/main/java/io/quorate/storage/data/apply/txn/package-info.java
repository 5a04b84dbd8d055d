/** Transactions within one group. */
package io.quorate.storage.data.apply.txn;
