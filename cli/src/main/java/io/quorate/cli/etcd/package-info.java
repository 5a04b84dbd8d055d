/** Commands that set up a tenant's clients of etcd's API. */
@NullMarked
package io.quorate.cli.etcd;

import org.jspecify.annotations.NullMarked;
