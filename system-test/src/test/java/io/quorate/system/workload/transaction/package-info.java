/** The workload of list-append transactions and counters, and its history. */
@NullMarked
package io.quorate.system.workload.transaction;

import org.jspecify.annotations.NullMarked;
