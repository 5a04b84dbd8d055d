/** The metric of halted deliveries in stages. The CLI's instances carry out the deliveries. */
package io.quorate.gateway.delivery;
