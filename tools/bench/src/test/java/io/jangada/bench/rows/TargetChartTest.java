package io.jangada.bench.rows;

import static io.jangada.bench.report.Target.Bound.AT_LEAST;
import static io.jangada.bench.report.Target.Bound.AT_MOST;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.bench.report.Figure;
import io.jangada.bench.report.Metric;
import io.jangada.bench.report.Target;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.InputSource;

import java.io.StringReader;
import java.util.List;
import java.util.stream.IntStream;

import javax.xml.parsers.DocumentBuilderFactory;

final class TargetChartTest {
    private static final Metric RATE = Metric.rate("puts/s");
    private static final Metric CPU = Metric.cost("CPU", "s");

    /**
     * The scale runs from 4 times worse at x = 420 to 8 times better at 720, with 60 for each
     * doubling.
     */
    private static final List<Figure> FIGURES =
            List.of(
                    figure("<a> & b", RATE, 400, 100, AT_LEAST.ratio(7.999)),
                    figure("<a> & b", CPU, 1, 4, AT_MOST.ratio(0.5)),
                    figure("c", RATE, 50, 100, null),
                    figure("c", CPU, 0.5, 0.25, AT_MOST.value(1)));

    private static Figure figure(
            String workload, Metric metric, double ours, double theirs, @Nullable Target target) {
        return new Figure(workload, metric, "etcd", List.of(ours), List.of(theirs), target);
    }

    private static List<Element> elements(String tag) throws Exception {
        NodeList nodes =
                DocumentBuilderFactory.newDefaultInstance()
                        .newDocumentBuilder()
                        .parse(new InputSource(new StringReader(TargetChart.svg(FIGURES))))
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
                .containsExactly("540.0 + 120.0", "540.0 + 120.0", "480.0 + 60.0", "480.0 + 60.0");
    }

    @Test
    void marksRatioAndAbsoluteTargetsWithinScale() throws Exception {
        assertThat(elements("path"))
                .extracting(mark -> mark.getAttribute("d").split(" ", -1)[0])
                .containsExactly("M720.0", "M600.0", "M420.0");
    }

    @Test
    void statesEveryResultInText() throws Exception {
        assertThat(elements("text"))
                .extracting(Element::getTextContent)
                .endsWith(
                        "<a> & b",
                        "rate",
                        "4.00× better",
                        "missed",
                        "CPU",
                        "4.00× better",
                        "met",
                        "c",
                        "rate",
                        "2.00× worse",
                        "CPU",
                        "2.00× worse",
                        "met");
    }
}
