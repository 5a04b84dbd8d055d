/** Quorate and etcd, on one machine, in one run, in turn. */
@NullMarked
package io.quorate.system.bench.compare;

import org.jspecify.annotations.NullMarked;
