package io.jangada.bench.rows;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.bench.report.Figure;
import io.jangada.bench.report.Metric;

import org.junit.jupiter.api.Test;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.InputSource;

import java.io.StringReader;
import java.util.List;
import java.util.stream.IntStream;

import javax.xml.parsers.DocumentBuilderFactory;

final class RatioChartTest {
    private static final Metric RATE = Metric.rate("puts/s");
    private static final Metric CPU = Metric.cost("CPU", "s");

    /**
     * The scale runs from 4 times worse at x = 420 to 8 times better at 720, with 60 for each
     * doubling.
     */
    private static final List<Figure> FIGURES =
            List.of(
                    figure("<a> & b", RATE, 800, 100),
                    figure("<a> & b", CPU, 1, 4),
                    figure("c", RATE, 50, 100),
                    figure("c", CPU, 0.5, 0.125),
                    new Figure("d", RATE, "etcd", List.of(0.5, 3.5), List.of(1.0, 1.0), null));

    private static Figure figure(String workload, Metric metric, double ours, double theirs) {
        return new Figure(workload, metric, "etcd", List.of(ours), List.of(theirs), null);
    }

    private static List<Element> elements(String tag) throws Exception {
        NodeList nodes =
                DocumentBuilderFactory.newDefaultInstance()
                        .newDocumentBuilder()
                        .parse(new InputSource(new StringReader(RatioChart.svg(FIGURES))))
                        .getElementsByTagName(tag);
        return IntStream.range(0, nodes.getLength())
                .mapToObj(i -> (Element) nodes.item(i))
                .toList();
    }

    @Test
    void betterBarsPointRightForRatesAndCostsAlike() throws Exception {
        assertThat(elements("rect"))
                .filteredOn(rect -> rect.getAttribute("class").equals("bar"))
                .extracting(bar -> bar.getAttribute("x") + " + " + bar.getAttribute("width"))
                .containsExactly(
                        "540.0 + 180.0",
                        "540.0 + 120.0",
                        "480.0 + 60.0",
                        "420.0 + 120.0",
                        "540.0 + 60.0");
    }

    @Test
    void statesEveryResultInText() throws Exception {
        assertThat(elements("text"))
                .extracting(Element::getTextContent)
                .endsWith(
                        "<a> & b",
                        "rate",
                        "8.00× better",
                        "CPU",
                        "4.00× better",
                        "c",
                        "rate",
                        "2.00× worse",
                        "CPU",
                        "4.00× worse",
                        "d",
                        "rate",
                        "level");
    }
}
