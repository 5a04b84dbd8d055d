/** Sign-in at the etcd port: by token, by client certificate, or not at all. */
@NullMarked
package io.quorate.gateway.etcd.auth;

import org.jspecify.annotations.NullMarked;
