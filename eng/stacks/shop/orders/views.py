"""A request stores an order and queues it. The worker ships it, so a shipped order proves both its row and its job."""
import os
import time

import redis
from django.http import HttpRequest, JsonResponse
from django.urls import path

from .models import Order

queue = redis.from_url(os.environ["REDIS_URL"])


def place(request: HttpRequest) -> JsonResponse:
    queue.rpush("jobs", Order.objects.create(number=int(request.body)).number)
    return JsonResponse({})


def show(_: HttpRequest) -> JsonResponse:
    waiting = queue.llen("jobs")
    shipped = list(Order.objects.filter(is_shipped=True).values_list("number", flat=True))
    return JsonResponse(shipped, safe=False, status=503 if waiting else 200)


def work() -> None:
    """It pauses, so that jobs are waiting when the node dies."""
    while True:
        time.sleep(3)
        while job := queue.lindex("jobs", 0):
            Order.objects.filter(number=int(job)).update(is_shipped=True)
            queue.lpop("jobs")


urlpatterns = [path("orders", place), path("", show)]
