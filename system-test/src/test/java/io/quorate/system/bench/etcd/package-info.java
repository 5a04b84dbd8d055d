/** etcd beside Quorate: three members, and its interfaces as targets of the load generator. */
@NullMarked
package io.quorate.system.bench.etcd;

import org.jspecify.annotations.NullMarked;
