"""SPARQLWrapper against a node. Argument: the admin port, as http://127.0.0.1:8601.
SPARQL_USERNAME and SPARQL_PASSWORD are the id and the secret of a user's key; that user's graph is emptied."""
import os
import sys
import warnings
from urllib.error import HTTPError

import SPARQLWrapper as sw
from SPARQLWrapper.SPARQLExceptions import QueryBadFormed, Unauthorized

# It warns of an answer in another format than it asked for.
warnings.simplefilter("error", RuntimeWarning)
NAME = 'Zoë + "1" & <100%>'
NAMES = "SELECT ?name { ?who <urn:name> ?name }"
ALL = "CONSTRUCT WHERE { ?s ?p ?o }"


def ask(text, form=None, method=sw.GET, how=sw.URLENCODED, password=os.environ["SPARQL_PASSWORD"]):
    client = sw.SPARQLWrapper(sys.argv[1] + "/api/v1/sparql")
    client.setCredentials(os.environ["SPARQL_USERNAME"], password)
    client.setQuery(text)
    client.setMethod(method)
    client.setRequestMethod(how)
    if form:
        client.setReturnFormat(form)
    return client.query()


def refused(kind, *arguments, **named):
    try:
        ask(*arguments, **named)
    except kind as fault:
        return fault
    raise AssertionError(f"{arguments} was not refused")


for how in sw.URLENCODED, sw.POSTDIRECTLY:
    ask("CLEAR DEFAULT", method=sw.POST, how=how)
    assert ask("ASK { ?s ?p ?o }", sw.JSON).convert()["boolean"] is False
    told = ask(f"INSERT DATA {{ <urn:zoe> <urn:name> '{NAME}'@de }}", sw.JSON, sw.POST, how).convert()
    assert told == {"inserted": 1, "deleted": 0}, told
    rows = ask(NAMES, sw.JSON, sw.POST, how).convert()["results"]["bindings"]
    assert rows == [{"name": {"type": "literal", "value": NAME, "xml:lang": "de"}}], rows

assert ask(NAMES).convert().getElementsByTagName("literal")[0].firstChild.data == NAME
assert "Zoë" in ask(NAMES, sw.CSV).convert().decode()
assert "Zoë" in ask(NAMES, sw.TSV).convert().decode()
# Before version 2 it needs a further package for JSON-LD.
for form in [None, sw.RDFXML] + ([] if sw.__version__.startswith("1.") else [sw.JSONLD]):
    assert [str(value) for value in ask(ALL, form).convert().objects()] == [NAME], form
for form in sw.TURTLE, sw.N3:
    assert "Zoë" in ask("DESCRIBE <urn:zoe>", form).convert().decode()

assert "line 1" in str(refused(QueryBadFormed, "SELECT ?x { ?x }"))
refused(Unauthorized, NAMES, password="wrong")
assert refused(HTTPError, "CLEAR GRAPH <urn:not-mine>", method=sw.POST).code == 403
ask("CLEAR DEFAULT", method=sw.POST)
