/**
 * The admin API: each request is a record that declares its route and its response type. Gateway,
 * Java client and CLI share these records. Clients ignore unknown JSON members.
 */
@NullMarked
package io.quorate.client.admin;

import org.jspecify.annotations.NullMarked;
