/** {@code quorate kv txn}: parses a transaction, commits it, and prints the result. */
package io.quorate.cli.txn;
