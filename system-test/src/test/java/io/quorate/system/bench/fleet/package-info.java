/**
 * The benchmark {@code fleet}: many Kubernetes control planes on one cluster. The Go program in
 * {@code system-test/etcd/planes} imitates them.
 */
@NullMarked
package io.quorate.system.bench.fleet;

import org.jspecify.annotations.NullMarked;
