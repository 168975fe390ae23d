package io.epona.perf.appserver.application;

import jakarta.annotation.Resource;
import jakarta.ejb.EJB;
import jakarta.inject.Inject;
import jakarta.jms.JMSContext;
import jakarta.jms.Queue;
import jakarta.servlet.ServletException;
import jakarta.servlet.annotation.WebServlet;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.Collectors;

/** Sends messages, and serves the harness's other requests. A response has one number on each line. */
@WebServlet("/*")
public class BenchmarkServlet extends HttpServlet {
    private static final long serialVersionUID = 1L;

    @Inject
    private transient JMSContext context;

    @Resource(lookup = "java:/jms/output")
    private transient Queue output;

    @EJB
    private transient FloorBean floor;

    @Inject
    private transient OrderTable orders;

    @Inject
    private transient DeliveryTimes times;

    @Override
    protected void doPost(HttpServletRequest request, HttpServletResponse response)
            throws ServletException, IOException {
        try {
            switch (request.getPathInfo()) {
                case "/send" -> send(number(request, "id"), (int) number(request, "size"));
                case "/nothing" -> response.setContentLength(0);
                case "/floor" -> runFloor(request);
                case "/create-table" -> orders.create();
                case "/rows" -> write(response, orders.drain());
                case "/deliveries" -> write(response, times.drain());
                default -> response.sendError(HttpServletResponse.SC_NOT_FOUND);
            }
        } catch (SQLException e) {
            throw new ServletException(e);
        }
    }

    private void send(long id, int size) {
        context.createProducer().setProperty("id", id).send(output, new byte[size]);
    }

    private void runFloor(HttpServletRequest request) {
        boolean isInserting = Boolean.parseBoolean(request.getParameter("insert"));
        long end = number(request, "end");
        for (long id = number(request, "id"); id < end; id++) {
            floor.process(id, isInserting);
        }
    }

    private static long number(HttpServletRequest request, String name) {
        return Long.parseLong(request.getParameter(name));
    }

    private static void write(HttpServletResponse response, List<Long> numbers) throws IOException {
        String lines = numbers.stream().map(String::valueOf).collect(Collectors.joining("\n"));
        response.setContentLength(lines.length());
        response.getWriter().write(lines);
    }
}
