/** The catalog's key layout and the rules that gateways and storage nodes must agree on. */
package io.quorate.model.catalog;
