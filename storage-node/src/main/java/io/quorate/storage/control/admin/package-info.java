/**
 * Administrative changes of the catalog. {@code Administration} plans each from the records that it
 * reads, together with its audit line, by the rules in the subpackages. Pure.
 */
package io.quorate.storage.control.admin;
