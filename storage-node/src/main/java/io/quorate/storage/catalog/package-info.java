/**
 * The catalog, stored in group {@code meta}: its content, its bootstrap, and how nodes follow it.
 */
package io.quorate.storage.catalog;
