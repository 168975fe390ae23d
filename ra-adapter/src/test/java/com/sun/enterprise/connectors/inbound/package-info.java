/** Fakes of GlassFish and Payara, which the adapter recognizes by this package. */
package com.sun.enterprise.connectors.inbound;
